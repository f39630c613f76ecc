"""Five years of councils and federations in which few take part, and people move away without leaving."""
