"""Apps: HTML files that members write and share, and the data (entries) that their users save in the council's log."""
