"""End-to-end tests with real mail clients: IMAP, POP3, submission, logins and quotas."""
