CREATE TABLE effects (
  queue text,
  origin text,
  name text,
  done_at timestamptz NOT NULL DEFAULT now(),
  PRIMARY KEY (queue, origin, name)
);

CREATE TABLE accounts (id bigint PRIMARY KEY, cents bigint NOT NULL);
