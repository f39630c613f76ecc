"""Small tools that know nothing of councils. Any package of `node/` may import them, and they import none."""
