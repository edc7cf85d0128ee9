package com.example.signup;

/// The payload of a job: who gets a welcome mail.
record Welcome(String email) {}
