"""Tests for programs: their settings, their archive, and the reports of trials and test runs."""
