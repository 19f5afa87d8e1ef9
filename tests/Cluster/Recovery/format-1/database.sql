SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;

CREATE FUNCTION public.forget_cleared_states() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    -- A few at a time, and none that another end is deleting: the framework that ends waits for this.
    DELETE FROM OrleansStorage WHERE ctid = ANY (ARRAY(
        SELECT ctid FROM OrleansStorage WHERE PayloadBinary IS NULL AND ModifiedOn < now() - interval '1 hour' LIMIT 100 FOR UPDATE SKIP LOCKED));
    RETURN NULL;
END
$$;

CREATE FUNCTION public.log_commit(of_log text, durable boolean, synced boolean, was_number bigint, was_incarnation uuid, was_status integer, was_ensemble_log uuid, was_ensemble bigint, was_promised bigint, was_begin bigint, was_known bigint, first_position bigint, last_position bigint, was_row_promised bigint[], was_row_performed bigint[], was_row_learned boolean[], new_number bigint, new_incarnation uuid, new_status integer, new_ensemble_log uuid, new_ensemble bigint, new_members text, new_promised bigint, new_begin bigint, new_end bigint, new_known_version bigint, new_known text, clears boolean, mark_position bigint[], mark_promised bigint[], mark_performed bigint[], mark_learned boolean[], put_position bigint[], put_promised bigint[], put_performed bigint[], put_learned boolean[], put_kind integer[], put_data bytea[], put_truncate bigint[]) RETURNS TABLE(applied boolean, number bigint, incarnation uuid, status integer, ensemble_log uuid, ensemble bigint, members text, promised bigint, begin_position bigint, end_position bigint, changes bigint, known_version bigint, known text, at_position bigint, row_promised bigint, performed bigint, kind integer, data bytea, truncate_to bigint, learned boolean)
    LANGUAGE plpgsql
    AS $$
#variable_conflict use_column
DECLARE
    actual log_replica%ROWTYPE;
    holds boolean;
BEGIN
    IF NOT synced THEN
        PERFORM set_config('synchronous_commit', 'off', true);
    END IF;

    SELECT * INTO actual FROM log_replica WHERE name = of_log FOR UPDATE;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'the log % was deleted while it was in use', of_log;
    END IF;

    holds := actual.number = was_number AND actual.incarnation = was_incarnation AND actual.status = was_status
        AND actual.ensemble_log = was_ensemble_log AND actual.ensemble = was_ensemble
        AND actual.promised = was_promised AND actual.begin_position = was_begin
        AND (new_known IS NULL OR actual.known_version = was_known);
    IF holds AND first_position <= last_position THEN
        IF first_position > actual.end_position THEN
            holds := was_row_promised IS NULL;
        ELSIF was_row_promised IS NULL THEN
            holds := NOT EXISTS (
                SELECT FROM log_position WHERE log_id = actual.id
                    AND position BETWEEN GREATEST(first_position, actual.begin_position) AND last_position);
        ELSE
            holds := NOT EXISTS (
                SELECT FROM unnest(was_row_promised, was_row_performed, was_row_learned) WITH ORDINALITY AS was (promised, performed, learned, nth)
                -- OFFSET keeps it a look-up for each, whatever the planner believes of a table that was empty when it was asked
                LEFT JOIN LATERAL (
                    SELECT promised, performed, learned FROM log_position
                    WHERE log_id = actual.id AND position = first_position + was.nth - 1 AND position >= actual.begin_position OFFSET 0) p ON true
                WHERE (p.promised, p.performed, p.learned) IS DISTINCT FROM (was.promised, was.performed, was.learned));
        END IF;
    END IF;

    IF NOT holds THEN
        RETURN QUERY
        SELECT false, r.number, r.incarnation, r.status, r.ensemble_log, r.ensemble, r.members, r.promised, r.begin_position, r.end_position, r.changes,
            r.known_version, r.known, p.position, p.promised, p.performed, p.kind, p.data, p.truncate_to, p.learned
        FROM log_replica r LEFT JOIN log_position p
            ON p.log_id = r.id AND p.position BETWEEN GREATEST(first_position, r.begin_position) AND last_position
        WHERE r.id = actual.id ORDER BY p.position;
        RETURN;
    END IF;

    IF clears THEN
        DELETE FROM log_position WHERE log_id = actual.id;
    END IF;
    IF mark_position IS NOT NULL THEN
        INSERT INTO log_position AS p (log_id, position, promised, performed, learned)
        SELECT actual.id, mark.* FROM unnest(mark_position, mark_promised, mark_performed, mark_learned) AS mark
        ON CONFLICT (log_id, position) DO UPDATE SET promised = EXCLUDED.promised, performed = EXCLUDED.performed, learned = EXCLUDED.learned;
    END IF;
    IF put_position IS NOT NULL THEN
        INSERT INTO log_position AS p (log_id, position, promised, performed, learned, kind, data, truncate_to)
        SELECT actual.id, put.* FROM unnest(put_position, put_promised, put_performed, put_learned, put_kind, put_data, put_truncate) AS put
        ON CONFLICT (log_id, position) DO UPDATE SET promised = EXCLUDED.promised, performed = EXCLUDED.performed, learned = EXCLUDED.learned,
            kind = EXCLUDED.kind, data = EXCLUDED.data, truncate_to = EXCLUDED.truncate_to;
    END IF;

    -- Learning what was appended leaves the metadata as it is.
    IF durable OR new_begin <> actual.begin_position OR new_end > actual.end_position OR new_known IS NOT NULL THEN
        UPDATE log_replica SET
            number = COALESCE(new_number, number), incarnation = COALESCE(new_incarnation, incarnation), status = COALESCE(new_status, status),
            ensemble_log = COALESCE(new_ensemble_log, ensemble_log), ensemble = COALESCE(new_ensemble, ensemble), members = COALESCE(new_members, members),
            promised = new_promised, begin_position = new_begin,
            end_position = CASE WHEN clears THEN new_end ELSE GREATEST(new_end, end_position) END,
            changes = changes + CASE WHEN durable THEN 1 ELSE 0 END,
            known_version = COALESCE(new_known_version, known_version), known = COALESCE(new_known, known)
        WHERE id = actual.id;
    END IF;

    applied := true;
    number := actual.number;
    incarnation := actual.incarnation;
    status := actual.status;
    promised := actual.promised;
    begin_position := actual.begin_position;
    end_position := actual.end_position;
    changes := actual.changes;
    known_version := actual.known_version;
    IF actual.known_version <> was_known THEN
        known := actual.known;
    END IF;
    RETURN NEXT;
END
$$;

CREATE FUNCTION public.log_sweep(of_log text, at_most integer) RETURNS integer
    LANGUAGE plpgsql
    AS $$
DECLARE
    deleted integer;
BEGIN
    PERFORM set_config('synchronous_commit', 'off', true);
    DELETE FROM log_position WHERE ctid = ANY (ARRAY(
        SELECT p.ctid FROM log_position p JOIN log_replica r ON r.id = p.log_id
        WHERE r.name = of_log AND p.position < r.begin_position ORDER BY p.position LIMIT at_most));
    GET DIAGNOSTICS deleted = ROW_COUNT;
    RETURN deleted;
END
$$;

CREATE FUNCTION public.mesos_insert_member(deployment text, silo_address text, silo_port integer, silo_generation integer, name text, host text, new_status integer, proxy integer, started timestamp with time zone, alive timestamp with time zone, expected integer) RETURNS integer
    LANGUAGE plpgsql
    AS $$
BEGIN
    UPDATE OrleansMembershipVersionTable SET Version = Version + 1, Timestamp = now() WHERE DeploymentId = deployment AND Version = expected;
    IF NOT FOUND THEN
        RETURN 0;
    END IF;
    INSERT INTO OrleansMembershipTable
        (DeploymentId, Address, Port, Generation, SiloName, HostName, Status, ProxyPort, StartTime, IAmAliveTime)
        VALUES (deployment, silo_address, silo_port, silo_generation, name, host, new_status, proxy, started, alive);
    RETURN 1;
EXCEPTION WHEN unique_violation THEN
    -- The version goes back with the block.
    RETURN 0;
END $$;

CREATE FUNCTION public.mesos_update_member(deployment text, silo_address text, silo_port integer, silo_generation integer, new_status integer, suspects text, alive timestamp with time zone, expected integer) RETURNS integer
    LANGUAGE plpgsql
    AS $$
BEGIN
    UPDATE OrleansMembershipVersionTable SET Version = Version + 1, Timestamp = now() WHERE DeploymentId = deployment AND Version = expected;
    IF NOT FOUND THEN
        RETURN 0;
    END IF;
    -- The silo itself reports that it is alive, and others change its status: its newest word stays.
    UPDATE OrleansMembershipTable SET Status = new_status, SuspectTimes = suspects, IAmAliveTime = greatest(IAmAliveTime, alive)
        WHERE DeploymentId = deployment AND Address = silo_address AND Port = silo_port AND Generation = silo_generation;
    IF NOT FOUND THEN
        RAISE no_data_found;
    END IF;
    RETURN 1;
EXCEPTION WHEN no_data_found THEN
    -- The version goes back with the block.
    RETURN 0;
END $$;

SET default_tablespace = '';

SET default_table_access_method = heap;

CREATE TABLE public.log_position (
    log_id bigint NOT NULL,
    "position" bigint NOT NULL,
    promised bigint NOT NULL,
    performed bigint NOT NULL,
    kind integer,
    data bytea,
    truncate_to bigint,
    learned boolean NOT NULL
)
WITH (fillfactor='50');
ALTER TABLE ONLY public.log_position ALTER COLUMN data SET STORAGE EXTERNAL;

CREATE TABLE public.log_replica (
    id bigint NOT NULL,
    name text NOT NULL,
    place text NOT NULL,
    number bigint NOT NULL,
    incarnation uuid NOT NULL,
    status integer NOT NULL,
    ensemble_log uuid NOT NULL,
    ensemble bigint NOT NULL,
    members text NOT NULL,
    promised bigint DEFAULT 0 NOT NULL,
    begin_position bigint DEFAULT 0 NOT NULL,
    end_position bigint DEFAULT 0 NOT NULL,
    changes bigint DEFAULT 0 NOT NULL,
    known_version bigint DEFAULT 0 NOT NULL,
    known text NOT NULL
)
WITH (fillfactor='20');

ALTER TABLE public.log_replica ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.log_replica_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.mesos_cluster (
    only_row boolean DEFAULT true NOT NULL,
    cluster_id text NOT NULL,
    service_id text NOT NULL,
    display_name text,
    log_id text,
    created timestamp with time zone DEFAULT now() NOT NULL,
    CONSTRAINT mesos_cluster_only_row_check CHECK (only_row)
);

CREATE TABLE public.mesos_schema (
    part text NOT NULL,
    version integer NOT NULL
);

CREATE TABLE public.orleansmembershiptable (
    deploymentid character varying(150) NOT NULL,
    address character varying(45) NOT NULL,
    port integer NOT NULL,
    generation integer NOT NULL,
    siloname character varying(150) NOT NULL,
    hostname character varying(150) NOT NULL,
    status integer NOT NULL,
    proxyport integer,
    suspecttimes text,
    starttime timestamp with time zone NOT NULL,
    iamalivetime timestamp with time zone NOT NULL
);

CREATE TABLE public.orleansmembershipversiontable (
    deploymentid character varying(150) NOT NULL,
    "timestamp" timestamp with time zone DEFAULT now() NOT NULL,
    version integer DEFAULT 0 NOT NULL
);

CREATE TABLE public.orleansquery (
    querykey character varying(64) NOT NULL,
    querytext text NOT NULL
);

CREATE TABLE public.orleansstorage (
    grainidhash integer NOT NULL,
    grainidn0 bigint NOT NULL,
    grainidn1 bigint NOT NULL,
    graintypehash integer NOT NULL,
    graintypestring character varying(512) NOT NULL,
    grainidextensionstring text,
    serviceid character varying(150) NOT NULL,
    payloadbinary bytea,
    modifiedon timestamp with time zone DEFAULT now() NOT NULL,
    version integer NOT NULL
);

COPY public.log_position (log_id, "position", promised, performed, kind, data, truncate_to, learned) FROM stdin;
1	0	2	2	1	\\x	\N	t
1	1	1	1	2	\\x010101018480dfb518dd72418a290af919f2dd928480dfb518dd72418a290af919f2dd92cc0120e841256167656e74312e6578616d706c652e6f72672220000921e841096370757309030101027d2121e0e02121e0e041032ae020e841096469736b090301010400fac115c119c11de020e841076d656d090301010400fac115c119c11de020e8410b706f72747309030501012121000321e801c4c803010cc903e0e0e021c11be041032ae0e0e02220e0e021e8414d32303236313233302d3030333134372d31363737373334332d32353535302d31343938382d30e0010301345006c7b90141133132372e302e302e31e0	\N	t
1	2	1	1	2	\\x01010101b0e965ccc8c0144fa3843bc238c33eafb0e965ccc8c0144fa3843bc238c33eafcc0120e841256167656e74322e6578616d706c652e6f72672220000921e841096370757309030101027d2121e0e02121e0e041032ae020e841096469736b090301010400fac115c119c11de020e841076d656d090301010400fac115c119c11de020e8410b706f72747309030501012121000321e801c4c803010cc903e0e0e021c11be041032ae0e0e02220e0e021e8414d32303236313233302d3030333134372d31363737373334332d32353535302d31343938382d31e0010301643c06c7b90141133132372e302e302e31e0	\N	t
\.

COPY public.log_replica (id, name, place, number, incarnation, status, ensemble_log, ensemble, members, promised, begin_position, end_position, changes, known_version, known) FROM stdin;
1	registry	7724888257158244981/00000001/16384/16441	0	a80c930c-bb6c-43dd-b1f6-c45cd77a8598	1	16282b81-e1bd-49e8-a0bc-e8e77277a94c	1	{"log":"16282b81-e1bd-49e8-a0bc-e8e77277a94c","version":1,"quorum":1,"members":["127.0.0.1:25432/mesos"],"former":[],"newcomer":null}	1	0	2	7	6231906159948365541	{"version":6231906159948365541,"items":[{"member":"127.0.0.1:25432/mesos","incarnation":{"number":0,"id":"a80c930c-bb6c-43dd-b1f6-c45cd77a8598"},"changes":6}]}
\.

COPY public.mesos_cluster (only_row, cluster_id, service_id, display_name, log_id, created) FROM stdin;
t	d6dce8e11732436bbc923dd6af4be40b	mesos-orleans	\N	16282b81-e1bd-49e8-a0bc-e8e77277a94c	2026-12-30 00:31:48.653248+00
\.

COPY public.mesos_schema (part, version) FROM stdin;
cluster	4
log	2
\.

COPY public.orleansmembershiptable (deploymentid, address, port, generation, siloname, hostname, status, proxyport, suspecttimes, starttime, iamalivetime) FROM stdin;
d6dce8e11732436bbc923dd6af4be40b	127.0.0.1	25507	157595509	127.0.0.1:25550/25900/-6e-SVN02OUsX5IkBWI71m5gYaUEjituXPLW6yvBteTl895jZXksxAn8Oy-164sT_pPSy1j-e4oF83DvgJsqPQ	vm	6	25900	127.0.0.1:25507@157595509,2026-12-30 00:32:03.696 GMT	2026-12-30 00:31:49.267737+00	2026-12-30 00:32:03.696751+00
\.

COPY public.orleansmembershipversiontable (deploymentid, "timestamp", version) FROM stdin;
d6dce8e11732436bbc923dd6af4be40b	2026-12-30 00:32:03.698678+00	4
\.

COPY public.orleansquery (querykey, querytext) FROM stdin;
InsertMembershipVersionKey	\n    WITH made AS (\n        INSERT INTO OrleansMembershipVersionTable (DeploymentId) VALUES (@DeploymentId) ON CONFLICT DO NOTHING RETURNING 1)\n    SELECT count(*)::integer FROM made
InsertMembershipKey	\n    SELECT mesos_insert_member(\n        @DeploymentId, @Address, @Port, @Generation, @SiloName, @HostName, @Status, @ProxyPort, @StartTime, @IAmAliveTime,\n        @Version)
UpdateMembershipKey	\n    SELECT mesos_update_member(@DeploymentId, @Address, @Port, @Generation, @Status, @SuspectTimes, @IAmAliveTime, @Version)
UpdateIAmAlivetimeKey	\n    UPDATE OrleansMembershipTable SET IAmAliveTime = @IAmAliveTime\n    WHERE DeploymentId = @DeploymentId AND Address = @Address AND Port = @Port AND Generation = @Generation
MembershipReadRowKey	\n    SELECT v.DeploymentId, m.Address, m.Port, m.Generation, m.SiloName, m.HostName, m.Status, m.ProxyPort, m.SuspectTimes, m.StartTime,\n        m.IAmAliveTime, v.Version\n    FROM OrleansMembershipVersionTable v LEFT JOIN OrleansMembershipTable m\n        ON m.DeploymentId = v.DeploymentId AND m.Address = @Address AND m.Port = @Port AND m.Generation = @Generation\n    WHERE v.DeploymentId = @DeploymentId
MembershipReadAllKey	\n    SELECT v.DeploymentId, m.Address, m.Port, m.Generation, m.SiloName, m.HostName, m.Status, m.ProxyPort, m.SuspectTimes, m.StartTime,\n        m.IAmAliveTime, v.Version\n    FROM OrleansMembershipVersionTable v LEFT JOIN OrleansMembershipTable m ON m.DeploymentId = v.DeploymentId\n    WHERE v.DeploymentId = @DeploymentId
GatewaysQueryKey	\n    SELECT Address, ProxyPort, Generation FROM OrleansMembershipTable\n    WHERE DeploymentId = @DeploymentId AND Status = @Status AND ProxyPort > 0
DeleteMembershipTableEntriesKey	\n    WITH members AS (DELETE FROM OrleansMembershipTable WHERE DeploymentId = @DeploymentId)\n    DELETE FROM OrleansMembershipVersionTable WHERE DeploymentId = @DeploymentId
CleanupDefunctSiloEntriesKey	\n    DELETE FROM OrleansMembershipTable\n    WHERE DeploymentId = @DeploymentId AND Status = 6 AND NULLIF(SuspectTimes, '') IS NULL AND greatest(StartTime, IAmAliveTime) < @IAmAliveTime
CleanupDefunctSiloEntryKey	\n    DELETE FROM OrleansMembershipTable\n    WHERE DeploymentId = @DeploymentId AND Address = @Address AND Port = @Port AND Generation = @Generation AND Status = 6\n        AND StartTime = @StartTime AND IAmAliveTime = @IAmAliveTime AND NULLIF(SuspectTimes, '') IS NOT DISTINCT FROM NULLIF(@SuspectTimes::text, '')
ReadFromStorageKey	\n    SELECT PayloadBinary, Version FROM OrleansStorage\n    WHERE GrainIdHash = @GrainIdHash AND GrainTypeHash = @GrainTypeHash AND GrainIdN0 = @GrainIdN0 AND GrainIdN1 = @GrainIdN1\n        AND ServiceId = @ServiceId AND GrainTypeString = @GrainTypeString AND GrainIdExtensionString IS NOT DISTINCT FROM @GrainIdExtensionString::text
WriteToStorageKey	\n    WITH updated AS (\n        UPDATE OrleansStorage SET PayloadBinary = @PayloadBinary, ModifiedOn = now(), Version = Version + 1\n        WHERE GrainIdHash = @GrainIdHash AND GrainTypeHash = @GrainTypeHash AND GrainIdN0 = @GrainIdN0 AND GrainIdN1 = @GrainIdN1\n            AND ServiceId = @ServiceId AND GrainTypeString = @GrainTypeString\n            AND GrainIdExtensionString IS NOT DISTINCT FROM @GrainIdExtensionString::text AND Version = @GrainStateVersion::integer\n        RETURNING Version),\n    inserted AS (\n        INSERT INTO OrleansStorage (\n            GrainIdHash, GrainIdN0, GrainIdN1, GrainTypeHash, GrainTypeString, GrainIdExtensionString, ServiceId, PayloadBinary, Version)\n        SELECT @GrainIdHash, @GrainIdN0, @GrainIdN1, @GrainTypeHash, @GrainTypeString, @GrainIdExtensionString::text, @ServiceId, @PayloadBinary, 1\n        WHERE @GrainStateVersion::integer IS NULL\n        ON CONFLICT DO NOTHING RETURNING Version)\n    SELECT COALESCE((SELECT Version FROM updated), (SELECT Version FROM inserted), @GrainStateVersion::integer) AS NewGrainStateVersion
ClearStorageKey	\n    WITH cleared AS (\n        UPDATE OrleansStorage SET PayloadBinary = NULL, ModifiedOn = now(), Version = Version + 1\n        WHERE GrainIdHash = @GrainIdHash AND GrainTypeHash = @GrainTypeHash AND GrainIdN0 = @GrainIdN0 AND GrainIdN1 = @GrainIdN1\n            AND ServiceId = @ServiceId AND GrainTypeString = @GrainTypeString\n            AND GrainIdExtensionString IS NOT DISTINCT FROM @GrainIdExtensionString::text AND Version = @GrainStateVersion::integer\n        RETURNING Version)\n    SELECT COALESCE((SELECT Version FROM cleared), @GrainStateVersion::integer) AS NewGrainStateVersion
DeleteStorageKey	\n    WITH deleted AS (\n        DELETE FROM OrleansStorage\n        WHERE GrainIdHash = @GrainIdHash AND GrainTypeHash = @GrainTypeHash AND GrainIdN0 = @GrainIdN0 AND GrainIdN1 = @GrainIdN1\n            AND ServiceId = @ServiceId AND GrainTypeString = @GrainTypeString\n            AND GrainIdExtensionString IS NOT DISTINCT FROM @GrainIdExtensionString::text AND Version = @GrainStateVersion::integer\n        RETURNING Version)\n    SELECT COALESCE((SELECT Version + 1 FROM deleted), @GrainStateVersion::integer) AS NewGrainStateVersion
\.

COPY public.orleansstorage (grainidhash, grainidn0, grainidn1, graintypehash, graintypestring, grainidextensionstring, serviceid, payloadbinary, modifiedon, version) FROM stdin;
328578014	0	0	-797958769	frameworks	\N	mesos-orleans	\\x2020000321e8415332303236313233302d3030333134372d31363737373334332d32353535302d31343938382d30303030e0e021e0e0	2026-12-30 00:31:58.016462+00	1
1874146709	0	0	874536974	framework	20261230-003147-16777343-25550-14988-0000	mesos-orleans	\\x2020e8410d6e6f626f6479410d6b656570657221e8415332303236313233302d3030333134372d31363737373334332d32353535302d31343938382d30303030e0810000000000752241010341032a4101c101c1012120e0e02120e0e02120e0e0e0010541215056585123fe894d8d03299400d4a78cc1012180f9162b500c66df08810000000000000000e02180f9162b500c66df08810000000000000000e00101c101e0	2026-12-30 00:31:58.069574+00	1
328578014	0	0	1535488487	orders	\N	mesos-orleans	\\x2020e8202001034109676f6c64800000000000000440e0c101e02120000521e8414d32303236313233302d3030333134372d31363737373334332d32353535302d31343938382d31e020e8414d32303236313233302d3030333134372d31363737373334332d32353535302d31343938382d30e0e0c101e02120010321e8414d32303236313233302d3030333134372d31363737373334332d32353535302d31343938382d31e020e82080939a5e500c66df08810000000000000000e0c10101010103e0e0c101e0e0e0	2026-12-30 00:31:58.442972+00	4
\.

SELECT pg_catalog.setval('public.log_replica_id_seq', 2, true);

ALTER TABLE ONLY public.log_position
    ADD CONSTRAINT log_position_pkey PRIMARY KEY (log_id, "position");

ALTER TABLE ONLY public.log_replica
    ADD CONSTRAINT log_replica_name_key UNIQUE (name);

ALTER TABLE ONLY public.log_replica
    ADD CONSTRAINT log_replica_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.mesos_cluster
    ADD CONSTRAINT mesos_cluster_pkey PRIMARY KEY (only_row);

ALTER TABLE ONLY public.mesos_schema
    ADD CONSTRAINT mesos_schema_pkey PRIMARY KEY (part);

ALTER TABLE ONLY public.orleansmembershiptable
    ADD CONSTRAINT orleansmembershiptable_pkey PRIMARY KEY (deploymentid, address, port, generation);

ALTER TABLE ONLY public.orleansmembershipversiontable
    ADD CONSTRAINT orleansmembershipversiontable_pkey PRIMARY KEY (deploymentid);

ALTER TABLE ONLY public.orleansquery
    ADD CONSTRAINT orleansquery_pkey PRIMARY KEY (querykey);

CREATE INDEX orleansstoragecleared ON public.orleansstorage USING btree (modifiedon) WHERE (payloadbinary IS NULL);

CREATE UNIQUE INDEX orleansstorageidentity ON public.orleansstorage USING btree (grainidhash, graintypehash, grainidn0, grainidn1, serviceid, graintypestring, ((grainidextensionstring IS NULL)), COALESCE(grainidextensionstring, ''::text));

CREATE TRIGGER forget_cleared_states AFTER UPDATE ON public.orleansstorage FOR EACH ROW WHEN ((new.payloadbinary IS NULL)) EXECUTE FUNCTION public.forget_cleared_states();

ALTER TABLE ONLY public.orleansmembershiptable
    ADD CONSTRAINT orleansmembershiptable_deploymentid_fkey FOREIGN KEY (deploymentid) REFERENCES public.orleansmembershipversiontable(deploymentid);
