"""`tools/bench large`: statements and transactions that are much larger than the server's memory limit."""
