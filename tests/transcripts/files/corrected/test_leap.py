from leap import is_leap


def test_common_year():
    assert not is_leap(2023), "2023 is not a leap year"


def test_every_fourth_year():
    assert is_leap(2024), "2024 is a leap year"


def test_century():
    assert not is_leap(1900), "1900 is not a leap year"


def test_every_fourth_century():
    assert is_leap(2000), "2000 is a leap year"
