"""The replicated classroom: a package for each domain, with its commands, collections, effects, events and
scheduled work.

Importing this package imports all its modules, so their declarations are always complete.
"""

from lms_cluster.classroom.effect import require_declared_effects
from protos.shared.discovery import import_modules

import_modules(__name__)
require_declared_effects()
