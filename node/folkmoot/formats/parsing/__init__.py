"""Read what people type: dates, durations, amounts, choices and questions."""
