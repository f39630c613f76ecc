"""Archives: old discussions, minutes and decisions that a member imports from other programs, such as Loomio."""
