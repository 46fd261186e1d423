"""`tools/bench joins`: how far join orders are from the best one. Start with orders.py."""
