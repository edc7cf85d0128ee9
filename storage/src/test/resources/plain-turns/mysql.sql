ROLLBACK;
START TRANSACTION;
SELECT IF((SELECT epoch FROM `querator`.`fence` WHERE partition_key = 7 AND incarnation = X'00000000000000000000000000000001' LOCK IN SHARE MODE) = 1, 1, (SELECT 1 UNION ALL SELECT 2));
INSERT INTO `querator`.`q_aaaaaaaaaaaah` (position, placed_at, created_at, expire_at, due_at, attempts, max_attempts, source_id, kind, reference, encoding, payload, extra, bytes) VALUES (1099511627777,1774745999999999,1774745999999998,1774749600000000,NULL,3,5,?,?,?,?,?,NULL,142);
COMMIT

ROLLBACK;
START TRANSACTION;
SELECT IF((SELECT epoch FROM `querator`.`fence` WHERE partition_key = 7 AND incarnation = X'00000000000000000000000000000001' LOCK IN SHARE MODE) = 1, 1, (SELECT 1 UNION ALL SELECT 2));
INSERT INTO `querator`.`lease` (partition_key, id, client, deadline, first_position, last_position, items, held) VALUES (7,1099511627777,?,1774745999999999,1,1,1,?);
COMMIT

ROLLBACK;
START TRANSACTION;
SELECT IF((SELECT epoch FROM `querator`.`fence` WHERE partition_key = 7 AND incarnation = X'00000000000000000000000000000001' LOCK IN SHARE MODE) = 1, 1, (SELECT 1 UNION ALL SELECT 2));
DELETE FROM `querator`.`q_aaaaaaaaaaaah` WHERE position IN (1099511627777) ORDER BY position LIMIT 1;
COMMIT
