"""Check the files that prove decisions, and say what each proves. All commands that verify share these steps."""
