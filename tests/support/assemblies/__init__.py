"""Councils that hold general assemblies."""
