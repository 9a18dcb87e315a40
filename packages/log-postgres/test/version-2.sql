-- The rows that commit 37ca284a wrote for a session in two partitions, with a command.
DELETE FROM aepkit.head; DELETE FROM aepkit.commits;
CREATE TABLE aepkit.events_1 PARTITION OF aepkit.events FOR VALUES FROM (1) TO (10000001);
CREATE TABLE aepkit.events_10000001 PARTITION OF aepkit.events FOR VALUES FROM (10000001) TO (20000001);
INSERT INTO aepkit.commits VALUES (0, '38cfcc14-0598-4aa2-97ea-483b66ec3ac6', now());
INSERT INTO aepkit.commits VALUES (1, '639c2fc3-c9b9-4b65-a4d6-93b0e9e055c5', now());
INSERT INTO aepkit.commits VALUES (10000002, '93c7e056-12b1-410b-ab90-58aa182a352f', now());
INSERT INTO aepkit.events VALUES (1, '4c5241a2-410a-2c20-a77b-82826093aedc', 'b470974d-b43b-0f2a-f312-38e7979108a1', 1, 0, 0, 1767225600000, 0, 'admitted', 'tool.requested', '{"aep":"0.1","id":"a:0","type":"tool.requested","time":"2026-01-01T00:00:00.000Z","source":"aep://test/agent/a1/session/s1","agent":"a1","session":"a","seq":0}', 'owner', 1798586648268);
INSERT INTO aepkit.events VALUES (10000001, 'dc0eea6d-c805-819d-141c-f67b74cde5d5', 'b470974d-b43b-0f2a-f312-38e7979108a1', 1, 0, 2, 1767225600000, 0, 'admitted', 'tool.requested', '{"aep":"0.1","id":"a:2","type":"tool.requested","time":"2026-01-01T00:00:00.000Z","source":"aep://test/agent/a1/session/s1","agent":"a1","session":"a","seq":2}', 'owner', 1798586648446);
INSERT INTO aepkit.events VALUES (10000002, '6f2be2fe-58ca-2ba4-8e80-9c9588269fb7', 'b470974d-b43b-0f2a-f312-38e7979108a1', 1, 0, 2, 1767225600000, 1, 'admitted', 'control.cancel', '{"aep":"0.1","id":"stop","type":"control.cancel","time":"2026-01-01T00:00:00.000Z","source":"aep://test/agent/a1/session/s1","agent":"a1","session":"a"}', 'owner', 1798586648446);
INSERT INTO aepkit.head VALUES ('e7abaa8d-4a05-4720-89d4-f9794dcf12f2', 10000002, 3, 20000000, 10000000, NULL, '');
INSERT INTO aepkit.partitions VALUES ('events_1', 1, 10000000);
INSERT INTO aepkit.partitions VALUES ('events_10000001', 10000001, 20000000);
INSERT INTO aepkit.sessions VALUES (1, 'ac8d8342-bbb2-362d-13f0-a559a3621bb4', 'a', 'aep://test/agent/a1/session/s1', 'a1', 1, true, 2, 318, 1767225600000, 1767225600000, 10000001, 'tool.requested', false, 'owner', 1798586648446, -1, -1, '{tool.,control.}');
SELECT pg_catalog.setval('aepkit.sessions_session_seq', 1, true);
