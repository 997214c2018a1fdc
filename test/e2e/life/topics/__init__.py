"""The operations of the life test, in a file for each topic. Every file in this folder is loaded."""

import importlib
import pkgutil


def load_all():
    for module in pkgutil.iter_modules(__path__):
        importlib.import_module(f"{__name__}.{module.name}")
