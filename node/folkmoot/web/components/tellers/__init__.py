"""Parts of the pages about tellers and what they signed."""
