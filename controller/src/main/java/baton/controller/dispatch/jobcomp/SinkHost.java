package baton.controller.dispatch.jobcomp;

import baton.controller.lua.LuaHost;
import baton.controller.process.ProcessStarter;
import java.util.function.UnaryOperator;

/**
 * What sinks need from the controller's host.
 *
 * @param secrets reads a key of this host's slurm.conf; null if it is not set
 * @param starter starts JobCompPassScript
 * @param lua how jobcomp.lua is run
 */
public record SinkHost(UnaryOperator<String> secrets, ProcessStarter starter, LuaHost lua) {}
