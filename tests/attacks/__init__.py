"""Tests that attacks on a council's log and votes have no effect. Each attack runs against the real code."""
