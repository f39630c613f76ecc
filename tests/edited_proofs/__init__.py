"""Edit honest proof files, let a sole teller lie, and require that no check reports anything false."""
