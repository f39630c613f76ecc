"""General assemblies: formal meetings with an agenda announced in advance, a short vote on each item, and proxies."""
