package baton.controller.dispatch.jobcomp;

import baton.controller.dispatch.script.ProcessScripts;
import baton.controller.lua.LuaHost;
import java.util.function.UnaryOperator;

/**
 * What sinks need from the controller's host.
 *
 * @param secrets reads a key of this host's slurm.conf; null if it is not set
 * @param starter starts JobCompPassScript
 * @param lua how jobcomp.lua is run
 */
public record SinkHost(
    UnaryOperator<String> secrets, ProcessScripts.Starter starter, LuaHost lua) {}
