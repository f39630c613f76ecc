"""Files and words in the forms in which people save or type them."""
