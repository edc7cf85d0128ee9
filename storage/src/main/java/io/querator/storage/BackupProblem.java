package io.querator.storage;

/// Why a backup or a restore of a database is likely to fail, and what the operator should do.
public record BackupProblem(String cause, String remedy) {}
