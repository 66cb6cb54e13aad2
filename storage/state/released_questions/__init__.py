"""Up to release 0.7.0, threads were stored as questions, follow-ups and answers."""
