"""Every mutant, numbered from 1 in this order."""

from tests.mutants.catalogue.accounts import ACCOUNTS
from tests.mutants.catalogue.changes import CHANGES
from tests.mutants.catalogue.files import FILES
from tests.mutants.catalogue.marks import MARKS
from tests.mutants.catalogue.protocol import PROTOCOL
from tests.mutants.catalogue.surroundings import SURROUNDINGS

MUTANTS = (*PROTOCOL, *CHANGES, *SURROUNDINGS, *ACCOUNTS, *MARKS, *FILES)
