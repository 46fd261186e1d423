"""Real applications that are installed as they come and run on a private database server. See run.py."""
