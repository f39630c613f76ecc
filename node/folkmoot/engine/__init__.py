"""Keep the logs of councils, replicate them, and certify their decisions."""
