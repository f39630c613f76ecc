"""Parts of the pages about seats, delegates and endorsements."""
