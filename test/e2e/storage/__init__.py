"""End-to-end tests of stored mail: crashes, disk faults, backup, repair, import and export."""
