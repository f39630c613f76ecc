"""Tools for tests of any subject: clocks, step counts, repetitions and coverage."""
