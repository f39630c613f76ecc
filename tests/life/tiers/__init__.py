"""Simulated regions: communes in districts, whose delegates are recalled, expire, lose phones and lie."""
