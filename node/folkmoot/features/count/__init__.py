"""Count votes that are stored in a file, such as a spreadsheet or the election file of another program."""
