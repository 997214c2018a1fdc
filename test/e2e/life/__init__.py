"""The life test: a model-based test of a whole site (docs/testing.md, "The life test")."""
