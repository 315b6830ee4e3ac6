/**
 * Runs a site's Lua script in a process of its own (ADR 0071). {@link
 * baton.controller.lua.LuaScript} is the entry point. The package knows no particular plugin: it
 * supplies the part of the {@code slurm} table that all of Slurm's Lua plugins share.
 *
 * <p>Values cross to Lua as null, Boolean, Double, Long (an integer), String (any bytes, as on the
 * wire), Map, List (a table from 1) and {@link baton.controller.lua.LuaRecord}.
 */
package baton.controller.lua;
