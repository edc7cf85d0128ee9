CREATE TABLE migrated (queue TEXT NOT NULL, kind TEXT, payload TEXT NOT NULL, options JSON);
CREATE TABLE purchases (id INT);
