"""Sign-up lists: a member offers something with limited places, and the others sign up or wait for a place."""
