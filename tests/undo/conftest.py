from tests.lms_cluster.conftest import ada, cluster, course, grace, people, root  # noqa: F401
