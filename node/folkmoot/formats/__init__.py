"""Read what people type and what other programs save, and lay out texts, documents and charts."""
