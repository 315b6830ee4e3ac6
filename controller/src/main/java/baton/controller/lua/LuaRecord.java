package baton.controller.lua;

/**
 * A record that stays in the controller. The script gets an empty table, as from slurmctld, and
 * each access to a field goes to {@link LuaCallbacks}.
 *
 * @param kind the type of the record
 * @param key which record of that type
 */
public record LuaRecord(String kind, String key) {}
