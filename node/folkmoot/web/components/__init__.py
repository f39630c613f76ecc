"""Build the data for sections that several web pages share, such as comment threads, applicants and answer forms."""
