"""General assemblies: formal meetings with an agenda sent in advance, short votes, proxies, and minutes."""
