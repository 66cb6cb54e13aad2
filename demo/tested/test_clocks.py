from clocks import happened_before, merge


def test_merge_takes_the_larger_entries():
    assert merge([2, 0, 1], [1, 3, 1]) == [2, 3, 1]


def test_merge_leaves_its_arguments_alone():
    own = [1, 0]
    assert merge(own, [0, 1]) == [1, 1]
    assert own == [1, 0]


def test_a_message_orders_two_events():
    assert happened_before([1, 0], [1, 1])
    assert not happened_before([1, 1], [1, 0])


def test_concurrent_events_have_no_order():
    assert not happened_before([1, 0], [0, 1])
    assert not happened_before([0, 1], [1, 0])


def test_no_event_happened_before_itself():
    assert not happened_before([1, 1], [1, 1])
