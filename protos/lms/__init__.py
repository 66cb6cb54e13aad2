"""The messages and enums of `lms.proto`, by domain. Import them from `protos.lms_pb2`, which has all."""
