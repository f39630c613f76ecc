"""Tests of sync and push between several nodes in memory."""
