package baton.controller.dispatch.jobcomp;

import baton.controller.dispatch.script.ProcessScripts;
import baton.controller.lua.LuaHost;
import java.util.function.Supplier;

/**
 * What sinks need from the controller's host.
 *
 * @param password reads JobCompPass; null for none
 * @param starter starts JobCompPassScript
 * @param lua how jobcomp.lua is run
 */
public record SinkHost(Supplier<String> password, ProcessScripts.Starter starter, LuaHost lua) {}
