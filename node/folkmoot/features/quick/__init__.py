"""Quick questions: informal polls that members answer with one press, and that decide nothing."""
